# For systems with rpm.  Built and inspected with the rpm of Debian 12 (--nodeps); not yet tested on an rpm-based system.
#
#     tar -czf ~/rpmbuild/SOURCES/parhelion-0.3.0.tar.gz --transform 's,^\.,parhelion-0.3.0,' --exclude=./build --exclude=./.git .
#     rpmbuild -bb packaging/parhelion.spec
Name:           parhelion
Version:        0.3.0
Release:        1%{?dist}
Summary:        High-availability cluster framework
License:        Apache-2.0 AND BSD-3-Clause
Source0:        %{name}-%{version}.tar.gz

BuildRequires:  clang, gcc, meson >= 1.0, ninja-build, pkgconf-pkg-config, python3, scdoc, /usr/bin/esbuild
BuildRequires:  corosynclib-devel, fuse3-devel, gnutls-devel, jansson-devel, libbpf-devel, libcmocka-devel, libiscsi-devel, libnl3-devel, libuv-devel
BuildRequires:  gmp-devel, libmicrohttpd-devel, libxml2-devel, nettle-devel, pam, systemd-devel, systemd-rpm-macros, zlib-devel
Requires:       corosync >= 3.1, iproute, openssh-clients, pam
Requires(pre):  shadow-utils

# Agents and scripts for Sun Cluster expect this path.
%global _prefix /usr/cluster
%global _mandir /usr/share/man
%global sc      %{_prefix}/lib/sc
%global units   /usr/lib/systemd/system

%description
Parhelion keeps applications running when a machine dies: the other machines restart them within a second, under the same
address.  Commands, interfaces and agents are compatible with Sun Cluster 3.x.

%package devel
Summary:        Development of agents for Parhelion
Requires:       %{name} = %{version}-%{release}, gcc, python3
%description devel
Headers and libraries of the resource management API and of the data service development library, Agent Builder, agentcheck.

%package lab
Summary:        Simulated machines for tests of Parhelion
Requires:       %{name} = %{version}-%{release}, curl, nftables, python3
%description lab
clusterlab creates a cluster of simulated machines on one host, with Linux namespaces.

%package quorum-server
Summary:        Quorum server for Parhelion clusters
%description quorum-server
Runs on a third machine and decides which nodes go on when the nodes of a cluster lose contact.

%prep
%autosetup

%build
meson setup --prefix=%{_prefix} --libdir=lib --mandir=%{_mandir} -Dsystemd_dir=%{units} --buildtype=plain out
ninja -C out

%install
DESTDIR=%{buildroot} meson install -C out --no-rebuild
install -d %{buildroot}/usr/share/bash-completion
mv %{buildroot}%{_prefix}/share/bash-completion/completions %{buildroot}/usr/share/bash-completion/
rm -r %{buildroot}%{_prefix}/share
install -D -m 644 debian/parhelion.sh %{buildroot}/etc/profile.d/parhelion.sh
install -D -m 644 -t %{buildroot}/usr/lib/firewalld/services packaging/firewall/*.xml
install -d %{buildroot}/etc/pam.d
printf 'auth include password-auth\naccount include password-auth\n' >%{buildroot}/etc/pam.d/parhelion
# Move the manual pages to the directories where man looks for them: man1, man3, man5.
for section in 1 3 5; do
	for dir in %{buildroot}%{_mandir}/man$section?*; do
		[ ! -d "$dir" ] || { install -d %{buildroot}%{_mandir}/man$section; mv "$dir"/* %{buildroot}%{_mandir}/man$section/; rmdir "$dir"; }
	done
done

%check
meson test -C out --suite unit --print-errorlogs --timeout-multiplier 20

%pre
for group in cluster-admin cluster-operate cluster-read cluster-web; do
	getent group $group >/dev/null || groupadd --system $group
done
getent passwd cluster-web >/dev/null || useradd --system --gid cluster-web --home-dir /nonexistent --shell /usr/sbin/nologin cluster-web

%posttrans
%{sc}/command-links update

# "cluster create" or the administrator starts a node.  An upgrade does not restart it, because on several nodes at once that would cost the quorum.
%preun
if [ "$1" = 0 ]; then
	%{sc}/node-leave || exit 1
	%{sc}/command-links remove
fi
%systemd_preun parhelion.target

%preun quorum-server
%systemd_preun parhelion-quorum-server.service

%files
%license LICENSE
%doc README.md CHANGELOG.md CONTRIBUTING.md SECURITY.md docs
%config(noreplace) /etc/profile.d/parhelion.sh
%config(noreplace) /etc/pam.d/parhelion
/usr/lib/firewalld/services/parhelion.xml
/usr/lib/firewalld/services/parhelion-manager.xml
%{units}/parhelion*
/usr/lib/udev/rules.d/60-parhelion.rules
/usr/sbin/mount.cfs
%exclude %{units}/parhelion-quorum-server.service
%{_prefix}
%exclude %{_prefix}/include
%exclude %{_prefix}/bin/agentcheck
%exclude %{_prefix}/bin/clusterlab
%exclude %{_prefix}/bin/scds*
%exclude %{_prefix}/lib/agentcheck
%exclude %{_prefix}/lib/builder
%exclude %{_prefix}/lib/pkgconfig
%exclude %{_prefix}/lib/*.a
%exclude %{_prefix}/lib/*.so
%exclude %{sc}/*.py
%exclude %{sc}/lab*
%exclude %{sc}/node-boot
%exclude %{sc}/rtrdump
%exclude %{sc}/scqsd
/usr/share/bash-completion/completions
%{_mandir}/man1/*
%{_mandir}/man5/*
%exclude %{_mandir}/man1/scqsd*

%files devel
%{_prefix}/include
%{_prefix}/bin/agentcheck
%{_prefix}/bin/scds*
%{_prefix}/lib/agentcheck
%{_prefix}/lib/builder
%{_prefix}/lib/pkgconfig
%{_prefix}/lib/*.a
%{_prefix}/lib/*.so
%{sc}/rtrdump
%{_mandir}/man3/*

%files lab
%{_prefix}/bin/clusterlab
%{sc}/*.py
%{sc}/lab*
%{sc}/node-boot

%files quorum-server
%{units}/parhelion-quorum-server.service
/usr/lib/firewalld/services/parhelion-quorum-server.xml
%{sc}/scqsd
%{_mandir}/man1/scqsd*
