# Packs the tree that linux-packages has laid out. Nothing is stripped or rewritten, so the executable is that of the archive.
%global __os_install_post %{nil}
%global _build_id_links none
%global _rpmfilename %%{NAME}-%%{VERSION}-%%{RELEASE}.%%{ARCH}.rpm

Name: kafka-compat-broker
Version: %{release_version}
Release: 1
Summary: Broker that speaks the Apache Kafka protocol
License: Apache-2.0
# Libraries that are loaded at run time, by names that hold on every distribution.
Requires: libssl.so.3()(64bit)
Recommends: ca-certificates libgssapi_krb5.so.2()(64bit) liblz4.so.1()(64bit) libzstd.so.1()(64bit)
Requires(post): (shadow-utils or shadow)
# For semanage.
Recommends: (policycoreutils-python-utils if selinux-policy)

%description
A node of a cluster, its systemd unit, and Kafka's command-line tools.
It needs neither Java nor .NET.

%install
cp -a "%{tree}/usr" "%{buildroot}"

%post -f %{parts}/postinst

%posttrans -f %{parts}/selinux-label

%postun -f %{parts}/postrm

%files
/usr/bin/*
/usr/lib/kafka-compat-broker
/usr/lib/systemd/system/*
/usr/share/bash-completion/completions/*
/usr/share/man/man1/*
/usr/share/zsh/site-functions/*
