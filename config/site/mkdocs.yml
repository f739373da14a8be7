# Builds the manual as a site with search. See docs/internals/releasing.md.
site_name: Regent
site_description: A high-availability controller for PostgreSQL
docs_dir: ../../docs
site_dir: ../../target/site
use_directory_urls: false
strict: true
hooks:
  - hooks.py

validation:
  anchors: warn
  omitted_files: warn
  unrecognized_links: warn

theme:
  name: material
  font: false  # The site loads nothing from other servers.
  icon:
    logo: material/database-sync
  features:
    - navigation.top
    - search.highlight
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
    - media: "(prefers-color-scheme: dark)"
      scheme: slate

markdown_extensions:
  - tables
  - sane_lists
  - pymdownx.superfences
  - toc:
      permalink: true
      toc_depth: 3
      # The same anchors as on GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
