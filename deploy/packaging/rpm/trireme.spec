# package.sh defines the trireme_* macros, and appends the Debian package's maintainer scripts.
# The AOT cache is valid only while the jars and the runtime are unchanged.
%global __os_install_post %{nil}
%global clamp_mtime_to_source_date_epoch 0
%global _build_id_links none
%global _binary_payload w6.gzdio

Name: trireme
Version: %{trireme_version}
Release: %{trireme_release}
Summary: Highly available Kubernetes with its store built in
License: Apache-2.0
AutoReqProv: no
Requires: bash, glibc >= %{trireme_glibc}, libstdc++, shadow-utils, tar, cpio, containerd, nftables, conntrack-tools, iproute
# RHEL 10 has no package of the CNI plugins. `init` and `join` check for their files.
Recommends: containernetworking-plugins, busybox, iptables, wireguard-tools
# RHEL 10 has br_netfilter in this package, which its cloud images lack.
Recommends: (kernel-modules-extra if kernel-modules-core)

%description
The control plane is three servers of one process each, and every node runs one
agent. The package includes a Java runtime. It enables and starts no service:
run `trireme init` or `trireme join`.

%install
cp -al "%{trireme_files}"/. "%{buildroot}"/

%files
%defattr(-,root,root,-)
/etc/needrestart/conf.d/trireme.conf
/opt/trireme
/usr/bin/trireme
/usr/lib/systemd/system/*
/usr/share/bash-completion/completions/trireme
/usr/share/zsh/site-functions/_trireme
/usr/share/doc/trireme
/usr/share/man/man1/*
