# Shell functions that build small rpm packages and a repository in /srv/repo, inside a container of `container-rpm`.

# package NAME VERSION-RELEASE [LINES OF THE PREAMBLE] [%post SCRIPT] [FILE]: adds a package to the repository.
package() {
  cat >/tmp/package.spec <<SPEC
Name: $1
Version: ${2%-*}
Release: ${2##*-}
Summary: package of a test
License: MIT
BuildArch: noarch
AutoReqProv: no
Provides: /bin/sh
$3
%description
%install
install -D /dev/null %{buildroot}${5:-/usr/share/$1/$2}
%post
${4:-true}
%files
${5:-/usr/share/$1/$2}
SPEC
  rpmbuild --quiet -bb --define '_rpmdir /srv/repo' --define '__os_install_post %{nil}' --define '__check_files %{nil}' /tmp/package.spec
}

# installed NAME VERSION-RELEASE ...: builds and installs a package, beside its other versions.
installed() {
  package "$@"
  rpm --install --force "/srv/repo/noarch/$1-$2.noarch.rpm"
}

# patch NAME VERSION-RELEASE FLAG: announces the package as a patch with reboot_suggested or restart_suggested.
patch() {
  cat >>/srv/repo/patches <<XML
<update from="lab" status="stable" type="security" version="1"><id>$1-patch</id><title>$1</title><description>$1</description>
<pkglist><collection><package name="$1" epoch="0" version="${2%-*}" release="${2##*-}" arch="noarch">
<filename>$1-$2.noarch.rpm</filename><$3>True</$3></package></collection></pkglist></update>
XML
}

# license NAME VERSION-RELEASE: zypper asks to accept a license for the package.
license() {
  cat >>/srv/repo/licenses <<XML
<package pkgid="$(sha256sum <"/srv/repo/noarch/$1-$2.noarch.rpm" | cut -c-64)" name="$1" arch="noarch">
<version epoch="0" ver="${2%-*}" rel="${2##*-}"/><eula>Terms of $1</eula></package>
XML
}

# Removes all rpm packages, locks and caches, and empties the repository.
start_over() {
  rpm -qa | xargs -r rpm --erase --nodeps --noscripts
  rm -rf /srv/repo /var/cache/zypp /var/cache/dnf /etc/zypp/locks /run/reboot-needed
  mkdir -p /srv/repo /etc/zypp/repos.d /etc/yum.repos.d
  printf '[lab]\nname=lab\nbaseurl=file:///srv/repo\ngpgcheck=0\n' | tee /etc/zypp/repos.d/lab.repo >/etc/yum.repos.d/lab.repo
  : >/srv/repo/patches
  : >/srv/repo/licenses
}

publish() {
  createrepo_c --quiet /srv/repo
  echo "<updates>$(cat /srv/repo/patches)</updates>" >/tmp/updateinfo.xml
  echo "<susedata>$(cat /srv/repo/licenses)</susedata>" >/tmp/susedata.xml
  for type in updateinfo susedata; do modifyrepo_c --mdtype $type /tmp/$type.xml /srv/repo/repodata; done
}
