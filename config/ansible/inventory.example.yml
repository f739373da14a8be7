---
# The first data node creates the cluster. To add a node later, list it here and run site.yml again.
regent_cluster:
  vars:
    regent_repository: https://packages.example.com/regent
    regent_repository_key: "{{ inventory_dir }}/regent.asc"
    regent_database: orders
    regent_vip: 10.0.0.100/24
    # Needs PgBouncer 1.26.2 or later in the data nodes' repositories.
    # regent_pooler_address: 10.0.0.101/24
  # To keep each commit in two racks or data centers, give every host a regent_zone, such as east.
  children:
    regent_data:
      hosts:
        a: {ansible_host: 10.0.0.1}
        b: {ansible_host: 10.0.0.2}
    regent_witness:
      hosts:
        w: {ansible_host: 10.0.0.3}
