# The build fills in the words between at signs, and defines "tree" as the directory with the files.

# The class-data archive is valid only for the unchanged jars, so rpmbuild must not process any file.
%global __os_install_post %{nil}
%global _build_id_links none
%global debug_package %{nil}
# Every version of rpm can unpack this format.
%global _binary_payload w6.gzdio

Name: regent
Version: @VERSION@
Release: 1
Summary: High availability for PostgreSQL
Group: Applications/Databases
Packager: The Regent developers <regent@localhost>
License: See /usr/share/doc/regent/copyright
# The libraries of the bundled Java runtime are private to this package.
AutoReqProv: no
Requires: glibc >= @GLIBC@
Requires: coreutils grep sed util-linux
Recommends: pgbackrest nss
Suggests: logrotate pgbouncer

%description
Regent keeps a PostgreSQL database writable when a machine is lost. The nodes
agree by majority on the primary, fence the old one and promote a standby.

The package includes its own Java runtime. A witness needs no PostgreSQL.

%prep

%build

%install
cp -a %{tree}/. %{buildroot}
rm -r %{buildroot}/etc/needrestart
mv %{buildroot}/usr/share/zsh/vendor-completions %{buildroot}/usr/share/zsh/site-functions
sed -i '1{/^#!/d}' %{buildroot}/usr/share/bash-completion/completions/regent
find %{buildroot} -name '*.so' -exec chmod 755 {} +

%pre
# @UPGRADE_CHECK@
[ "$1" = 1 ] || refuse_open_cluster

%post
# @FUNCTIONS@
install_release
if [ "$1" = 1 ]; then
  systemctl --quiet enable regent.service || true
  say_what_is_next systemctl start regent.service
else
  say_what_is_next
fi

%preun
# @FUNCTIONS@
if [ "$1" = 0 ]; then
  systemctl --quiet --no-reload disable regent.service || true
  stop_unless_postgresql_runs systemctl stop regent.service
fi

%postun
# @FUNCTIONS@
if [ "$1" = 0 ]; then
  remove_releases
  rm -rf /var/cache/regent /etc/sysctl.d/60-regent.conf
  reload_units
fi

%files
%dir /etc/regent
%ghost %dir %attr(755,root,root) /var/log/regent
%config(noreplace) /etc/logrotate.d/regent
/usr/bin/regent
/usr/lib/regent
/usr/lib/systemd/system/regent.service
/usr/lib/systemd/system/regent-pooler.service
/usr/lib/systemd/system/regent-pooler@.service
/usr/lib/sysusers.d/regent.conf
/usr/share/regent
/usr/share/bash-completion/completions/regent
/usr/share/fish/vendor_completions.d/regent.fish
/usr/share/zsh/site-functions/_regent
%doc /usr/share/doc/regent
%doc /usr/share/man/man1/regent.1.gz

%changelog
* @DATE@ The Regent developers <regent@localhost> - @VERSION@-1
- See /usr/share/doc/regent/CHANGELOG.md
