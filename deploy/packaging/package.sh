#!/usr/bin/env bash
# Packages a built distribution: package.sh DIST OUT [--arch ARCH] [--jdk DIRECTORY] [FORMAT...]
#   tar    OUT/trireme-VERSION-linux-ARCH.tar.gz
#   deb    OUT/trireme_VERSION_ARCH.deb; the default is both files
#   rpm    OUT/trireme-VERSION-ARCH.rpm
#   tree   an installation in OUT itself (OUT/bin/trireme), without AOT caches and manual; for tests
# Prints the path of each result. Beside packages, it writes SHA256SUMS and a bill of materials.
set -euo pipefail
umask 022

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=${here%/deploy/packaging}
# shellcheck source=build/jdk.sh
. "$root/build/jdk.sh"
# shellcheck source=build/programs.sh
. "$root/build/programs.sh"
# shellcheck source=deploy/packaging/native.sh
. "$here/native.sh"

# java.desktop has java.beans, which SnakeYAML uses. jdk.jcmd and jdk.jfr are for diagnosis.
modules=java.base,java.desktop,java.logging,java.management,java.naming,java.net.http,java.sql,java.xml
modules+=,jdk.httpserver,jdk.jcmd,jdk.jfr,jdk.management,jdk.management.agent,jdk.management.jfr,jdk.naming.dns
modules+=,jdk.net,jdk.security.auth,jdk.unsupported
# 12 MiB of this are for restic.
size_max=$((192 << 20))

usage() {
  echo "usage: ./trireme package [--arch amd64|arm64] [--jdk DIRECTORY] [tar] [deb] [rpm], or: ./trireme package image" >&2
  exit 2
}

maven() {
  (cd "$root" && ./trireme mvn -B -ntp -Dquick "$@") >"$out/package-maven.log" 2>&1 ||
    fail "Maven failed; see $out/package-maven.log"
}

# run_class CLASS [ARGUMENT...]: runs the distribution on this machine's Java
run_class() { "$jdk/bin/java" -XX:TieredStopAtLevel=1 -cp "$dist/lib/*" "io.trireme.deploy.$1" "${@:2}"; }

# Links the runtime once for each JDK and list of modules, and prints its directory.
runtime() {
  local linked
  linked=$dist/../runtime-$(cat "$bundled_jdk/release" - <<<"$modules" | cksum | cut -d' ' -f1)
  if [ ! -d "$linked" ]; then
    "${emulator[@]}" "$bundled_jdk/bin/jlink" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC --add-modules "$modules" \
      --no-header-files --no-man-pages --output "$linked.$$" >&2 || fail "jlink failed"
    # Another run may have finished first.
    mv -T "$linked.$$" "$linked" 2>/dev/null || rm -rf "$linked.$$"
  fi
  echo "$linked"
}

lay_out() {
  local tree=$1 jar linked
  mkdir -p "$tree"/{bin,lib,share/{systemd,examples}}
  install -m 755 "$here/trireme" "$tree/bin/"
  ln -s bin/trireme "$tree/trireme"
  install -m 644 "$here/launch.sh" "$tree/lib/"
  for jar in "$dist"/lib/*.jar; do
    case ${jar##*/} in *-linux-"$netty_cpu".jar) ;; *-linux-*.jar | *-osx-*.jar | *-windows-*.jar) continue ;; esac
    install -m 644 "$jar" "$tree/lib/"
  done
  trim_rocksdb "$tree"/lib/rocksdbjni-*.jar
  trim_ratis "$tree"/lib/ratis-thirdparty-*.jar
  unpack_native_libraries "$tree"
  add_restic "$tree"
  linked=$(runtime)
  cp -a "$linked" "$tree/runtime"
  ln -s java "$tree/runtime/bin/kubelet"
  install -m 644 "$root/LICENSE" "$root"/{README,CHANGELOG,NOTICE,SECURITY}.md "$tree/"
  install -m 644 "$root"/deploy/three-nodes/*.{service,timer,path,conf} "$tree/share/systemd/"
  install -m 644 "$root"/deploy/{three-nodes,examples}/*.yaml "$root"/deploy/three-nodes/*.json "$tree/share/examples/"
  "$root/deploy/packaging/prometheus-rule.sh" >"$tree/share/examples/prometheus-rule.yaml"
  chmod 644 "$tree/share/examples/prometheus-rule.yaml"
  install -m 755 "$root/deploy/examples/outside-client.sh" "$tree/share/examples/"
  cp -r "$root"/deploy/unattended/{cloud-init,ansible} "$tree/share/"
}

add_manual() {
  local tree=$1 pom module page link file
  mkdir "$tree/docs"
  install -m 644 "$root/CONTRIBUTING.md" "$tree/"
  cp -r "$root"/docs/. "$tree/docs/"
  sed -i -E 's,\]\(\.\./\.\./deploy/(three-nodes|examples)/,](../../share/examples/,g' "$tree"/docs/*/*.md
  # The manual links to the modules' READMEs.
  for pom in "$root"/*/pom.xml; do
    module=$(basename "${pom%/*}")
    install -D -m 644 "$root/$module/README.md" "$tree/$module/README.md"
  done
  # It also links to a few source files, which specify formats and defaults.
  grep -roE --include='*.md' '\]\([^)#: ]+[)#]' "$tree/docs" "$tree"/*/README.md | while IFS= read -r link; do
    page=${link%%:](*} link=${link#*:](}
    file=$(realpath -ms --relative-to="$tree" "${page%/*}/${link%?}")
    [ -e "$tree/$file" ] || install -D -m 644 "$root/$file" "$tree/$file"
  done
  run_class PackageFiles "$tree/share"
}

add_bill_of_materials() {
  maven -pl deploy -am org.cyclonedx:cyclonedx-maven-plugin:makeAggregateBom "-DoutputDirectory=$1/share"
  cp "$1/share/trireme.cdx.json" "$out/trireme-$version.cdx.json"
}

# A cache is valid in any directory, as long as the jars keep their names, sizes and modification times.
add_caches() {
  local tree=$1
  "${emulator[@]}" "$tree/runtime/bin/java" -Xshare:dump -XX:+UseCompactObjectHeaders >/dev/null
  if is_foreign; then
    echo "trireme: only a package that is built on $architecture has AOT caches, so this one starts more slowly" >&2
    return
  fi
  "$root/build/train" "$tree/bin/trireme" "$tree/lib/aot" "$out/package-caches.log"
  # A cache adds at least 10 MiB to the tarball, and these two processes rarely start.
  rm -f "$tree"/lib/aot/{balancer,hollow-nodes}.aot
}

write_tar() {
  local file=$out/$name.tar.gz
  tar -C "$work" --owner=0 --group=0 --numeric-owner --sort=name -czf "$work/tar" "$name"
  [ "$(stat -c %s "$work/tar")" -le $size_max ] || fail "the tarball exceeds $((size_max >> 20)) MiB"
  mv "$work/tar" "$file"
  echo "$file"
}

# lay_out_system ROOT UNIT_DIRECTORY ZSH_DIRECTORY
lay_out_system() {
  local system=$1 share=$work/$name/share
  mkdir -p "$system"/{opt,usr/bin,usr/share/man/man1}
  cp -al "$work/$name" "$system/opt/trireme"
  ln -s /opt/trireme/bin/trireme "$system/usr/bin/trireme"
  install -D -m 644 -t "$system/$2" "$share"/systemd/trireme-{{server,agent,operation,setup@}.service,operation.path}
  install -D -m 644 "$share/systemd/trireme-needrestart.conf" "$system/etc/needrestart/conf.d/trireme.conf"
  install -D -m 644 "$share/completion/trireme.bash" "$system/usr/share/bash-completion/completions/trireme"
  install -D -m 644 "$share/completion/_trireme" "$system/usr/share/zsh/$3/_trireme"
  install -D -m 644 "$root/LICENSE" "$system/usr/share/doc/trireme/copyright"
  install -m 644 "$root"/{CHANGELOG,NOTICE}.md "$system/usr/share/doc/trireme/"
  gzip -9n <"$share/man/man1/trireme.1" >"$system/usr/share/man/man1/trireme.1.gz"
}

# scriptlet SECTION SCRIPT ACTION [COUNT]: runs a Debian script, if rpm will leave COUNT versions installed
scriptlet() {
  echo "%$1"
  [ -z "${4:-}" ] || echo "[ \"\$1\" = $4 ] || exit 0"
  echo "set -- $3"
  sed 's/%/%%/g' "$here/debian/$2"
}

write_rpm() {
  local file=$out/trireme-$version-$architecture.rpm
  lay_out_system "$work/rpm" usr/lib/systemd/system site-functions
  {
    cat "$here/rpm/trireme.spec"
    scriptlet pre preinst install 1
    # In %post, the previous version's jars are still there.
    scriptlet posttrans postinst configure
    scriptlet preun prerm remove 0
    scriptlet postun postrm remove 0
  } >"$work/trireme.spec"
  env -u SOURCE_DATE_EPOCH rpmbuild -bb --quiet --define "_topdir $work/rpmbuild" --define "trireme_files $work/rpm" \
    --target "$cpu-linux" --define "trireme_glibc $glibc" \
    --define "trireme_version ${version//-/.}" --define "trireme_release ${build//-/.}" "$work/trireme.spec" >&2
  mv "$work"/rpmbuild/RPMS/*/*.rpm "$file"
  echo "$file"
}

write_deb() {
  local deb=$work/deb file=$out/trireme_${version}_$architecture.deb
  lay_out_system "$deb" lib/systemd/system vendor-completions
  mkdir "$deb/DEBIAN"
  install -m 755 "$here"/debian/{preinst,postinst,prerm,postrm} "$deb/DEBIAN/"
  sed -e "s/@VERSION@/$version+$build/" -e "s/@ARCHITECTURE@/$architecture/" -e "s/@GLIBC@/$glibc/" \
    -e "s/@SIZE@/$(du -sk "$deb" | cut -f1)/" "$here/debian/control" >"$deb/DEBIAN/control"
  (cd "$deb" && find etc opt usr lib -type f -exec md5sum {} + >DEBIAN/md5sums)
  # With SOURCE_DATE_EPOCH, dpkg-deb would change the jars' modification times.
  env -u SOURCE_DATE_EPOCH dpkg-deb --root-owner-group -Zgzip -z6 --build "$deb" "$work/deb.new" >/dev/null
  mv "$work/deb.new" "$file"
  echo "$file"
}

case $(uname -sm) in
  "Linux x86_64") own_architecture=amd64 ;;
  "Linux aarch64") own_architecture=arm64 ;;
  *) fail "packages are built on Linux for amd64 or arm64, not on $(uname -sm)" ;;
esac
[ $# -ge 2 ] || usage
dist=$1 out=$2 architecture=$own_architecture bundled_jdk='' formats=''
shift 2
while [ $# != 0 ]; do
  case $1 in
    --arch | --jdk) [ $# -ge 2 ] || usage; set -- "$1=$2" "${@:3}"; continue ;;
    --arch=*) architecture=${1#*=} ;;
    --jdk=*) bundled_jdk=${1#*=} ;;
    tar | deb | rpm | tree) [[ $formats == *$1* ]] || formats+=${formats:+ }$1 ;;
    *) usage ;;
  esac
  shift
done
: "${formats:=tar deb}"
[[ $formats == tree || $formats != *tree* ]] || usage
case $architecture in
  amd64) cpu=x86_64 netty_cpu=x86_64 elf_machine=X86-64 rocksdb_library=librocksdbjni-linux64.so ;;
  arm64) cpu=aarch64 netty_cpu=aarch_64 elf_machine=AArch64 rocksdb_library=librocksdbjni-linux-aarch64.so ;;
  *) fail "--arch must be amd64 or arm64, not $architecture" ;;
esac
[ "$own_architecture:$architecture" != arm64:amd64 ] || fail "a package for amd64 must be built on amd64"
[ -d "$dist/lib" ] || fail "$dist has no distribution; run: ./trireme build"
require_jdk
mkdir -p "$out"
dist=$(cd "$dist" && pwd) out=$(cd "$out" && pwd)
[ "$formats" != tree ] || [ -z "$(ls -A "$out")" ] || fail "$out is not empty"
work=$(mktemp -d "$out/package.XXXXXX")
trap 'rm -rf "$work"' EXIT
choose_jdk

if [ "$formats" = tree ]; then
  lay_out "$out"
  echo "$out"
  exit 0
fi

if [[ $formats == *rpm* ]] && ! command -v rpmbuild >/dev/null; then
  fail "rpmbuild is missing; install rpm-build, or on Debian rpm"
fi
if [[ $formats == *deb* ]] && ! command -v dpkg-deb >/dev/null; then
  fail "dpkg-deb is missing; install dpkg, or build only the tarball: ./trireme package tar"
fi
need readelf "it checks the package's native code" binutils
lay_out "$work/tree"
check_native_code "$work/tree"
described=$(run_class Trireme --version)
{ read -r _ version _ && read -r _ commit; } <<<"$described"
# The time orders two builds of one version.
build=$(date -u +%Y%m%d%H%M%S).$commit
run_class Trireme upgrade describe-build "$build" |
  sed "s/^architecture=.*/architecture=$architecture/" >"$work/tree/lib/build.properties"
name=trireme-$version-linux-$architecture
mv "$work/tree" "$work/$name"
add_manual "$work/$name"
add_bill_of_materials "$work/$name"
add_caches "$work/$name"
chmod -R u+w,go=rX "${work:?}/$name"
for format in $formats; do "write_$format"; done
# It also covers what earlier runs wrote for other architectures.
(cd "$out" && shopt -s nullglob && sha256sum trireme[-_]"$version"*.{tar.gz,deb,rpm,cdx.json} >SHA256SUMS)
