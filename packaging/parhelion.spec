# For RHEL and SUSE.  packaging/make-rpm builds it.  It has only been built and installed with the rpm of Debian 12; see docs/systems.md.
# The lists of files are debian/*.install.
Name:           parhelion
Version:        0.5.0
Release:        1%{?dist}
Summary:        High-availability cluster framework
License:        Apache-2.0 AND BSD-3-Clause
Source0:        %{name}-%{version}.tar.gz

BuildRequires:  binutils, clang, gcc >= 16, gcc-c++, meson >= 1.0, python3, scdoc, /usr/bin/esbuild, /usr/bin/ninja, /usr/bin/pkg-config, pam-devel
BuildRequires:  pkgconfig(blkid), pkgconfig(cmocka), pkgconfig(fuse3), pkgconfig(gmp), pkgconfig(gnutls), pkgconfig(hogweed), pkgconfig(jansson)
BuildRequires:  pkgconfig(libbpf), pkgconfig(libcfg), pkgconfig(libcmap), pkgconfig(libcorosync_common), pkgconfig(libcpg), pkgconfig(libiscsi)
BuildRequires:  pkgconfig(libmariadb), pkgconfig(libmicrohttpd), pkgconfig(libnl-3.0), pkgconfig(libnl-route-3.0), pkgconfig(libpq), pkgconfig(libqb)
BuildRequires:  pkgconfig(libcurl), pkgconfig(libsystemd), pkgconfig(libuv), pkgconfig(libxml-2.0), pkgconfig(mount), pkgconfig(nettle), pkgconfig(zlib)
Requires:       corosync >= 3.1, curl, e2fsprogs, (iproute or iproute2), pam, /usr/bin/setpriv, /usr/bin/ssh
Requires(pre):  /usr/sbin/groupadd, /usr/sbin/useradd
Recommends:     %{name}-agents

# Agents and scripts for Sun Cluster expect this path.
%global cluster /usr/cluster
%global sc      %{cluster}/lib/sc
%global pam     %{?suse_version:suse}%{!?suse_version:rhel}
# A node and a quorum server each have their own copy of the module for SELinux.
%global modules /usr/share/selinux/packages
%define label()   ! selinuxenabled 2>/dev/null || { semodule --install %{modules}/%1.cil && restorecon -R %{sc}; } || :
%define unlabel() [ "$1" != 0 ] || ! selinuxenabled 2>/dev/null || semodule --remove %1 || :

%description
Parhelion keeps applications running when a machine dies: the other machines restart them within a second, under the same
address.  Commands, interfaces and agents are compatible with Sun Cluster 3.x.

%package agents
Summary:        Resource types of Parhelion
Requires:       %{name} = %{version}-%{release}
Recommends:     iputils
%description agents
SUNW.gds makes any program highly available that can be started by a command.  Further types run databases, file servers and web servers.

%package solaris
Summary:        Paths of Solaris for agents of Sun Cluster
BuildArch:      noarch
Requires:       %{name}-agents = %{version}-%{release}, gawk, /usr/bin/ksh
Recommends:     bind-utils
%description solaris
What agents for Sun Cluster expect of Solaris: ksh, /usr/xpg4/bin, /usr/sbin/clinfo, /usr/sbin/nslookup, /opt/SUNWscgds and zonename.

%package devel
Summary:        Development of agents for Parhelion
Requires:       %{name} = %{version}-%{release}, gcc, python3
%description devel
Headers and libraries of the resource management API and of the data service development library, Agent Builder, agentcheck.

%package lab
Summary:        Simulated machines for tests of Parhelion
Requires:       %{name}-agents = %{version}-%{release}, curl, nftables, python3
%description lab
clusterlab creates a cluster of simulated machines on one host, with Linux namespaces.

%package quorum-server
Summary:        Quorum server for Parhelion clusters
%description quorum-server
Runs on a third machine and decides which nodes go on when the nodes of a cluster lose contact.

%package doc
Summary:        The manual of Parhelion
BuildArch:      noarch
%description doc
The manual, and the interfaces of the daemons.  The commands have their own manual pages.

%prep
%setup -q

%build
%{?set_build_flags}
CFLAGS="${CFLAGS:-%{optflags}}" meson setup --prefix=%{cluster} --libdir=lib --mandir=share/man -Dsystemd_dir=/usr/lib/systemd/system \
	--buildtype=debugoptimized --wrap-mode=nodownload out
ninja -C out %{?_smp_mflags}

%install
DESTDIR=%{buildroot} meson install -C out --no-rebuild --quiet
packaging/arrange %{buildroot}
# The dynamic linker of these systems looks in /usr/lib64.
if [ %{_libdir} != /usr/lib ]; then
	install -d %{buildroot}%{_libdir}
	for link in %{buildroot}/usr/lib/lib*.so.*; do
		ln -sr %{buildroot}%{cluster}/lib/"${link##*/}" %{buildroot}%{_libdir}/
		rm "$link"
	done
fi
install -D -m 644 packaging/pam/%{pam} %{buildroot}/etc/pam.d/parhelion
for module in parhelion parhelion_quorum; do
	install -D -m 644 packaging/parhelion.cil %{buildroot}%{modules}/$module.cil
done
for list in debian/*.install; do
	packaging/rpm-files %{buildroot} %{_libdir} "$list" >"$(basename "$list" .install).files"
done
# Resources must stop while the methods of their types exist.
echo "[ \"\$1\" != 0 ] || %{sc}/node-leave" $(sed -n 's,^/.*/rtreg/,,p' parhelion-agents.files) >agents.preun

%check
meson test -C out --no-rebuild --suite unit --print-errorlogs --timeout-multiplier 20

%pre -f debian/parhelion.preinst
for group in cluster-admin cluster-operate cluster-read cluster-web; do
	getent group $group >/dev/null || groupadd --system $group
done
getent passwd cluster-web >/dev/null || useradd --system --gid cluster-web --home-dir /nonexistent --shell /usr/sbin/nologin cluster-web || exit 1

%pre agents -f debian/parhelion.preinst

%pre solaris -f debian/parhelion.preinst

%pre devel -f debian/parhelion.preinst

%pre lab -f debian/parhelion.preinst

%pre quorum-server -f debian/parhelion.preinst

%pre doc -f debian/parhelion.preinst

# "cluster create" or the administrator starts a node.  An upgrade does not restart it, because on several nodes at once that would cost the quorum.
%posttrans
%label parhelion
%{sc}/apparmor-reload
%{sc}/command-links update
[ ! -d /run/systemd/system ] || systemctl daemon-reload || :

%posttrans quorum-server
%label parhelion_quorum

%preun
if [ "$1" = 0 ]; then
	%{sc}/node-leave || exit 1
	%{sc}/command-links remove
	[ ! -d /run/systemd/system ] || systemctl disable --now parhelion.target || :
fi

%preun agents -f agents.preun

%preun quorum-server
[ "$1" != 0 ] || [ ! -d /run/systemd/system ] || systemctl disable --now parhelion-quorum-server.service || :

%postun
%unlabel parhelion

%postun quorum-server
%unlabel parhelion_quorum

%transfiletriggerin -- %{cluster}/bin
%{sc}/command-links update

%transfiletriggerpostun -- %{cluster}/bin
[ ! -x %{sc}/command-links ] || %{sc}/command-links update

%files -f parhelion.files
%license LICENSE
%config(noreplace) /etc/pam.d/parhelion
%{modules}/parhelion.cil

%files agents -f parhelion-agents.files

%files solaris -f parhelion-solaris.files

%files devel -f parhelion-dev.files

%files lab -f parhelion-lab.files

%files quorum-server -f parhelion-quorum-server.files
%license LICENSE
%{modules}/parhelion_quorum.cil

%files doc -f parhelion-doc.files
