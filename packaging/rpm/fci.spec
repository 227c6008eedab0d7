# Packs the tree that scripts/lib/package has laid out. The scriptlets run those of the Debian package.
# The AOT caches are bound to the jars' sizes and times, so nothing may strip, repack or touch a file.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
%global _binary_payload w4.gzdio

Name:        fci
Version:     %{fci_version}
# The time of the build, so that a package with a newer Java runtime is an upgrade.
Release:     %{fci_release}
Summary:     Failover cluster instances for Linux
License:     LicenseRef-Proprietary
Packager:    %{fci_maintainer}
Group:       System Environment/Daemons
# The libraries of the private Java runtime must not satisfy other packages.
AutoReqProv: no
Requires:    bash >= 5.1, glibc >= 2.34, util-linux >= 2.36, coreutils, findutils, grep, sed, nftables, systemd
Requires:    (iproute or iproute2), libz.so.1()(64bit)
Suggests:    fence-agents-all

%description
FCI provides high availability for a single-instance service, such as a
database or a licence server. If its node fails, another node takes over its
virtual IP address, DNS name and processes. A Raft quorum and leases prevent
split-brain.

%install
cp -a %{fci_tree}/usr %{buildroot}/
rm -r %{buildroot}/usr/share/lintian %{buildroot}/usr/share/doc/fci/changelog.gz

%pre
if [ "$1" -gt 1 ]; then set -- upgrade; else set -- install earlier; fi
%include %{fci_scripts}/preinst

# Not in the post scriptlet, which runs while the old version's jars are still installed.
%posttrans
set -- configure earlier
%include %{fci_scripts}/postinst

%preun
if [ "$1" -eq 0 ]; then set -- remove; else set -- upgrade; fi
%include %{fci_scripts}/prerm

%postun
[ ! -d /run/systemd/system ] || systemctl daemon-reload

%files
/usr/bin/fci
/usr/sbin/fcid
/usr/lib/fci
/usr/lib/firewalld/services/fci.xml
/usr/lib/systemd/system/*
/usr/lib/sysusers.d/fci.conf
/usr/lib/tmpfiles.d/fci.conf
/usr/share/bash-completion/completions/fci
/usr/share/fci
%doc /usr/share/doc/fci
%{_mandir}/man?/*

%changelog
* %{fci_date} %{fci_maintainer} - %{fci_version}-%{fci_release}
- See /usr/share/doc/fci/CHANGELOG.md.
