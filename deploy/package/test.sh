#!/usr/bin/env bash
# Runs the commands in docs/operate/install.md in a disposable copy of this machine's Debian system. It installs the packages
# from the given directory, checks that events are delivered, upgrades from an earlier release, and uninstalls.
# "make install-test" runs this script. The copy has its own systemd, and no network except loopback.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
files=/srv/wedsync-test # in the copy
manual=$files/install.md
log=$files/commands.log

fail() { echo "install-test: $*" >&2; exit 1; }

outside() { # release directory, binary of the earlier release
  [ "$(id -u)" = 0 ] || fail 'the installation test must run as root'
  for tool in apt-get dpkg-deb rpm systemd-nspawn curl ssh-keygen; do
    command -v "$tool" >/dev/null || fail "$tool is missing; this needs Debian with rpm, systemd-container, curl and openssh-client"
  done
  ! dpkg-query -W wedsync >/dev/null 2>&1 || fail 'wedsync is already installed on this machine; remove it so that the new package is tested'
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  repository=$(realpath "$here/../..")
  install_with_go
  unshare --mount "$here/test.sh" inside "$(realpath "$1")" "$(realpath "$2")"
}

# install_with_go tests "go install". A tagged local clone replaces the public repository, and all other modules come
# from the module cache.
install_with_go() (
  manual=$repository/docs/operate/install.md log=$work/commands.log
  git clone --quiet --bare --no-tags "$repository" "$work/public"
  git -C "$work/public" tag v1.2.3
  export GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=url.file://$work/public.insteadOf GIT_CONFIG_VALUE_0=https://github.com/wedsync/wedsync
  GOPROXY=file://$(go env GOMODCACHE)/cache/download
  export GOPROXY GOSUMDB=off GOPRIVATE=github.com/wedsync GOMODCACHE=$work/modules GOBIN=$work/bin CGO_ENABLED=0
  export GOFLAGS='-modcacherw -trimpath' PATH=$work/bin:$PATH
  mkdir "$work/empty"
  cd "$work/empty"
  trap '[ $? = 0 ] || tail -n 30 "$log" >&2' EXIT
  run_section 'With Go'
  [[ $(wedsync version) == 'wedsync v1.2.3 '* ]] || fail 'wedsync version does not report the tag v1.2.3'
)

inside() { # release directory, binary of the earlier release
  local copy=/mnt
  mount -t tmpfs tmpfs "$copy"
  mkdir "$copy"/{changes,work,root}
  mount -t overlay overlay -o "lowerdir=/,upperdir=$copy/changes,workdir=$copy/work" "$copy/root" || fail 'this kernel has no overlayfs'
  copy=$copy/root
  mkdir -p "$copy$files"/{new,older}
  cp "$1"/* "$copy$files/new"
  cp "$2" "$copy$files/older/wedsync"
  cp "$here"/{test.sh,../../docs/operate/install.md} "$copy$files"
  cat >"$copy/etc/systemd/system/wedsync-test.service" <<UNIT
[Unit]
After=basic.target
SuccessAction=exit-force
FailureAction=exit-force
[Service]
Type=oneshot
Environment=HOME=/root DEBIAN_FRONTEND=noninteractive
ExecStart=$files/test.sh scenarios
StandardOutput=file:$files/output
StandardError=inherit
UNIT
  mount -t tmpfs tmpfs /run # systemd-nspawn writes there
  status=0
  systemd-nspawn --quiet --directory="$copy" --boot --private-network --register=no --keep-unit --link-journal=no --console=pipe \
    systemd.unit=wedsync-test.service </dev/null || status=$?
  cat "$copy$files/output"
  exit "$status"
}

# run_section runs the commands under the given heading of docs/operate/install.md, up to the next heading of any level.
run_section() {
  local commands
  commands=$(awk -v heading="$1" 'sub(/^#+ /, "") { here = $0 == heading } here && sub(/^\$ /, "")' "$manual")
  commands=${commands//linux_amd64/linux_${arch:-}}
  [ -n "$commands" ] || fail "docs/operate/install.md has no commands under \"$1\""
  echo "install-test: $1"
  eval "$commands" >>"$log" 2>&1
}

# build_old_package builds a package for the earlier release. It takes the new package, swaps in the old binary, and
# changes the configuration file.
build_old_package() {
  dpkg-deb --raw-extract wedsync_*_"$arch".deb ../package
  mv ../older/wedsync ../package/usr/bin
  sed -i 's/^Version: .*/Version: 0.0.0~0/' ../package/DEBIAN/control
  echo '# from the previous release' >>../package/etc/wedsync/wedsync.yaml
  dpkg-deb -Znone --build ../package ../older/wedsync_0.0.0~0_"$arch".deb >/dev/null
}

ready() { curl -sf --retry 60 --retry-delay 1 --retry-all-errors http://127.0.0.1:8080/readyz >/dev/null; }

# configure allows the node to call the simulated vendors on loopback, which it refuses by default.
configure() { printf 'delivery:\n  allowPrivate: [127.0.0.0/8]\n' >>/etc/wedsync/wedsync.yaml; }

check_config_kept() { grep -q '127.0.0.0/8' /etc/wedsync/wedsync.yaml || fail 'the upgrade changed the configuration'; }

# start_vendors starts the vendor simulators from the installed binary.
start_vendors() {
  [ -z "${simulator:-}" ] || kill "$simulator"
  exec {vendor}< <(exec wedsync sim --json --season $files/sim.yaml)
  simulator=$!
  read -r -t 60 <&"$vendor" || fail 'the simulated vendors did not start' # sim.yaml is written before the first line of output
  wedsync apply --yes -f $files/sim.yaml >/dev/null
}

# check_delivery publishes an event and waits until the simulator prints that it received it.
check_delivery() {
  wedsync publish --id "$1" supplier:dashboard:42 timeline.updated '{"coupleId":"c1","ceremonyTime":"'$(($(date +%Y) + 1))'-06-12T16:00:00+02:00"}' >/dev/null
  local line
  until [[ ${line:-} == *'"studiocloud"'*"\"$1\""* ]]; do
    read -r -t 60 line <&"$vendor" || fail "the event $1 did not arrive"
  done
}

# check_removed checks that the binary was removed and the data was kept.
check_removed() {
  [ ! -e /usr/bin/wedsync ] && ! systemctl is-active --quiet wedsync || fail 'wedsync is still installed or running after removal'
  [ -s /var/lib/wedsync/api.key ] && [ -d /var/lib/wedsync/log ] || fail 'removing the package deleted the data'
}

remove() {
  run_section Remove
  check_removed
  run_section 'Remove the data too'
  [ ! -e /var/lib/wedsync ] && [ ! -e /etc/wedsync ] || fail '/var/lib/wedsync or /etc/wedsync still exists'
}

install_and_remove() {
  run_section 'As a service'
  systemd-analyze verify wedsync.service || fail 'systemd-analyze rejected the unit file'
  systemd-analyze security --no-pager --threshold=20 wedsync.service >>$log || fail 'the service has more privileges than it needs'
  [ "$(stat -c '%U:%G %a' /var/lib/wedsync)" = 'wedsync:wedsync 750' ] || fail 'the data directory has the wrong owner or mode'
  [ -e /usr/share/man/man1/wedsync-serve.1 ] || fail 'the man pages are missing'
  configure
  run_section 'Check and start'
  [ "$(stat -c %U "/proc/$(systemctl show --property=MainPID --value wedsync)")" = wedsync ] || fail 'the node does not run as the wedsync user'
  systemctl reload wedsync || fail 'the service does not reload its configuration'
  start_vendors
  check_delivery first
  remove
}

upgrade() {
  build_old_package
  apt-get install --yes ../older/*.deb >>$log 2>&1
  configure
  systemctl --quiet enable --now wedsync
  ready
  start_vendors
  check_delivery before-upgrade
  run_section 'As a service' <<<'' # dpkg asks which configuration to keep
  check_config_kept
  ready
  cmp -s /usr/bin/wedsync "/proc/$(systemctl show --property=MainPID --value wedsync)/exe" || fail 'the node still runs the old binary'
  curl -sf -H "Authorization: Bearer $(cat /var/lib/wedsync/api.key)" http://127.0.0.1:8080/api/channels/supplier:dashboard:42/history |
    grep -q before-upgrade || fail 'the event published before the upgrade is missing'
  start_vendors # those of the new release
  check_delivery after-upgrade
  remove
}

# install_rpm skips the rpm's dependencies, because they have different names on Debian.
install_rpm() {
  echo 'install-test: the rpm'
  local package
  package=$(echo wedsync-*."$(uname -m)".rpm)
  rpm --install --nodeps "$package" >>$log 2>&1
  configure
  systemctl --quiet enable --now wedsync
  ready
  start_vendors
  check_delivery by-rpm
  rpm --upgrade --force --nodeps "$package" >>$log 2>&1
  check_config_kept
  ready
  rpm --erase wedsync >>$log 2>&1
  check_removed
}

# image unpacks the image's only layer, which is by far its largest blob, and runs the demo in it.
image() {
  echo 'install-test: the image'
  mkdir ../image ../container
  tar -xf wedsync_*_image.tar -C ../image
  tar -xzf "$(find ../image/blobs -type f -size +1M)" -C ../container
  chroot --userspec=10001:10001 ../container /usr/local/bin/wedsync demo >>$log 2>&1 || fail 'the demo fails in the image'
  grep -q 'To install ClickHouse, run: ' $log || fail 'the image has no ClickHouse, but the demo does not explain how to install it'
}

scenarios() {
  trap 'status=$?; [ $status = 0 ] || { tail -n 30 $log; journalctl --no-pager --lines=30 --unit=wedsync; echo "install-test: failed" >&2; }' EXIT
  arch=$(dpkg --print-architecture)
  cd $files/new
  ssh-keygen -q -t ed25519 -N '' -f ../key
  ssh-keygen -q -Y sign -n file -f ../key SHA256SUMS # as "make sign" does
  echo "wedsync $(cat ../key.pub)" >allowed_signers
  run_section 'Check the files'
  install_and_remove
  upgrade
  install_rpm
  image
  unset WEDSYNC_DATA
  run_section 'From an archive' &
  ready
  echo 'install-test: docs/operate/install.md works as written'
}

case "$1" in
inside | scenarios) "$@" ;;
*) outside "$@" ;;
esac
