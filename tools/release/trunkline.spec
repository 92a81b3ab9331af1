# tools/release/rpm builds this package. The macro "tree" is the folder with its files.

# Packages the files unchanged, and without information about the build machine.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
%global _buildhost trunkline
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1
%global _binary_payload w2.xzdio

Name: trunkline
Version: %{version}
Release: 1
Summary: Live migration for libvirt/KVM clusters
License: Apache-2.0 AND MIT
AutoReqProv: no
# Requires these packages only if glibc is installed, because a new root folder can be filled in any order.
Requires: (glibc >= 2.28 if glibc)
Requires: (libstdc++ if glibc)
Requires: ((libatomic or libatomic1) if glibc)
Requires(post): (shadow-utils if glibc)
Recommends: openssh-clients
Suggests: libvirt-client
Suggests: tcpdump

%description
Migrates running virtual machines between hosts. Checks hosts, storage and
network before a migration, predicts its duration, and verifies afterwards that
the virtual machine can be reached. Contains a command, and a service with an
HTTP API and a web interface.

The installation does not start the service. The configuration file is
/etc/trunkline/trunkline.yaml.

%install
cp -a %{tree}/. %{buildroot}

%files
/usr/bin/trunkline
/usr/libexec/trunkline
/usr/lib/systemd/system/trunkline.service
/usr/share/bash-completion/completions/trunkline
/usr/share/fish/vendor_completions.d/trunkline.fish
/usr/share/zsh/site-functions/_trunkline
%doc /usr/share/doc/trunkline
%doc /usr/share/man/man1/trunkline.1.gz
# The script below creates the group "trunkline" and assigns these files to it.
%attr(0750, root, root) %dir %verify(not group) /etc/trunkline
%attr(0640, root, root) %config(noreplace) %verify(not group) /etc/trunkline/trunkline.yaml

# The scripts use Lua, which is built into rpm, so that the package can be installed in a root folder without a shell.
# arg[2] is the number of installed versions after this step. Before 4.17, rpm passes it as a floating-point number.

%post -p <lua>
if os.execute() then os.execute("PATH=$PATH:/usr/sbin; set -- " .. math.floor(tonumber(arg[2])) .. [==[

# @STEPS@
add_account
set_owners first
restart_service
if [ "$1" = 1 ]; then echo "trunkline: start the service with: systemctl enable --now trunkline"; fi
]==]) end

%preun -p <lua>
if os.execute() then os.execute("PATH=$PATH:/usr/sbin; set -- " .. math.floor(tonumber(arg[2])) .. [==[

# @STEPS@
if [ "$1" = 0 ]; then remove_service; fi
]==]) end

%postun -p <lua>
if os.execute() then os.execute([==[
if [ -d /run/systemd/system ]; then systemctl daemon-reload; fi
]==]) end
