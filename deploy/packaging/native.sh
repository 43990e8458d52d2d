# shellcheck shell=bash
# The native code of a package: a Java runtime, RocksDB, Netty's epoll and BoringSSL, and restic. Sourced by package.sh.
# shellcheck disable=SC2154 # package.sh sets the variables.

is_foreign() { [ "$architecture" != "$own_architecture" ]; }

# Extracts Debian's arm64 JDK and its libraries into $sysroot. Nothing in them runs or is installed.
create_sysroot() {
  local link
  need mmdebstrap "it downloads Debian's arm64 JDK" mmdebstrap
  echo "trireme: downloading Debian's arm64 JDK to $sysroot ..." >&2
  mkdir "$work/sysroot"
  mmdebstrap --quiet --variant=extract --architectures=arm64 --include=openjdk-25-jdk-headless trixie - |
    tar -x -C "$work/sysroot" ./usr/lib ./etc/java-25-openjdk
  ln -s usr/lib "$work/sysroot/lib"
  find "$work/sysroot" -lname '/*' | while IFS= read -r link; do
    ln -sfnr "$work/sysroot$(readlink "$link")" "$link"
  done
  mv -T "$work/sysroot" "$sysroot"
}

# Sets $bundled_jdk, and the $emulator that runs its programs. jlink cannot link another JDK's modules.
choose_jdk() {
  emulator=(env)
  [ -z "$bundled_jdk" ] || { is_jdk25 "$bundled_jdk" && grep -qx "OS_ARCH=\"$cpu\"" "$bundled_jdk/release"; } ||
    fail "$bundled_jdk is not a JDK 25 for $architecture"
  if is_foreign; then
    need qemu-aarch64 "it runs the arm64 JDK" qemu-user
    sysroot=${ARM64_ROOT:-$root/target/arm64-root}
    [ -d "$sysroot" ] || create_sysroot
    # The default processor has pointer authentication, which is very slow to emulate.
    # shellcheck disable=SC2034
    emulator=(qemu-aarch64 -cpu cortex-a72 -L "$sysroot")
    : "${bundled_jdk:=$sysroot/usr/lib/jvm/java-25-openjdk-arm64}"
  fi
  : "${bundled_jdk:=$jdk}"
}

# add_restic TREE. conda-forge has no build for arm64, so that is Debian 13's.
add_restic() {
  local program=$root/target/tools/restic-$architecture
  if [ "$architecture" = amd64 ]; then
    need_restic
    program=$root/target/tools/restic/bin/restic
  elif [ ! -f "$program" ]; then
    need mmdebstrap "it downloads Debian's restic" mmdebstrap
    mmdebstrap --quiet --variant=extract --architectures=arm64 --include=restic trixie - | tar -x -C "$work" ./usr/bin/restic
    install -D "$work/usr/bin/restic" "$program"
  fi
  install -m 755 "$program" "$1/lib/restic"
}

# trim_rocksdb JAR: leaves only the library for $architecture and glibc in it.
trim_rocksdb() {
  local jar=$1 release=${1##*-}
  mkdir "$work/rocksdb"
  if is_foreign; then
    # The distribution's jar has only this machine's libraries.
    maven -N dependency:unpack "-Dartifact=org.rocksdb:rocksdbjni:${release%.jar}" \
      "-DoutputDirectory=$work/rocksdb" "-DmarkersDirectory=$work/markers"
  else
    (cd "$work/rocksdb" && "$jdk/bin/jar" --extract --file "$jar")
  fi
  find "$work/rocksdb" -name 'librocksdbjni-*' ! -name "$rocksdb_library" -delete
  "$jdk/bin/jar" --create --no-manifest --file "$jar" -C "$work/rocksdb" .
}

# trim_ratis JAR: leaves only the libraries for Linux on $architecture in it.
trim_ratis() {
  mkdir "$work/ratis"
  (cd "$work/ratis" && "$jdk/bin/jar" --extract --file "$1")
  find "$work/ratis/META-INF/native" -type f ! -name "*_$netty_cpu.so" -delete
  "$jdk/bin/jar" --create --no-manifest --file "$1" -C "$work/ratis" .
}

# unpack_native_libraries TREE: into lib/native. Otherwise each start would unpack them into /tmp or the
# data directory, which may be mounted noexec.
unpack_native_libraries() {
  local tree=$1 jar
  local libraries=("$rocksdb_library"
    META-INF/native/lib{,org_apache_ratis_thirdparty_}netty_{tcnative_linux,transport_native_epoll}_"$netty_cpu.so")
  mkdir "$work/native" "$tree/lib/native"
  for jar in "$tree"/lib/{rocksdbjni-*,ratis-thirdparty-*,*-linux-*}.jar; do
    (cd "$work/native" && "$jdk/bin/jar" -J-XX:TieredStopAtLevel=1 --extract --file "$jar" "${libraries[@]}")
  done
  mv -t "$tree/lib/native" "${libraries[@]/#/$work/native/}" || fail "the jars lack a native library"
}

# check_native_code TREE: requires that all of it is there and is for $architecture. Sets $glibc to the version that it needs.
check_native_code() {
  local tree=$1 file headers versions=
  for file in "$tree"/lib/{restic,native/*} "$tree"/runtime/{bin/*,lib/{jexec,jspawnhelper,*.so,server/*.so}}; do
    headers=$(LC_ALL=C readelf --wide --file-header --segments --version-info "$file") ||
      fail "the package lacks ${file##*/}"
    grep -q "Machine:.*$elf_machine" <<<"$headers" || fail "${file##*/} is not for $architecture"
    # A Raspberry Pi 5 has pages of 16 KiB, and some servers have 64 KiB.
    if [ "$architecture" = arm64 ] && grep -qE '^ *LOAD .* 0x[0-9a-f]{1,4}$' <<<"$headers"; then
      fail "${file##*/} does not load on a kernel with pages of 64 KiB"
    fi
    versions+=$(sed -n 's/.*Name: GLIBC_\([0-9][0-9.]*\).*/\1/p' <<<"$headers")$'\n'
  done
  glibc=$(sort -V <<<"$versions" | tail -n 1)
  echo "trireme: the package needs glibc $glibc or later" >&2
}
