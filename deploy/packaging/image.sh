#!/usr/bin/env bash
# Writes the container image of a control plane with hollow nodes: image.sh DIST OUT [--arch ARCH]
# Prints the path of the result, OUT/trireme-VERSION-image-ARCH.tar. Needs neither root nor a container engine.
set -euo pipefail
shopt -s inherit_errexit
umask 022
export LC_ALL=C

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=${here%/deploy/packaging}
# shellcheck source=build/jdk.sh
. "$root/build/jdk.sh"
# shellcheck source=deploy/packaging/launch.sh
. "$here/launch.sh"

home=/opt/trireme
media=application/vnd.oci.image

add_trireme() {
  "$here/package.sh" "$dist" "$tree" tree >/dev/null
  local described
  described=$("$tree/bin/trireme" --version)
  { read -r _ version _ && read -r _ commit; } <<<"$described"
  "$tree/runtime/bin/java" -XX:TieredStopAtLevel=1 -cp "$tree/lib/*" io.trireme.deploy.PackageFiles "$tree/share"
  rm -r "${tree:?}"/{bin,trireme,lib/{launch.sh,restic}}
  find "$tree/share" -mindepth 1 -maxdepth 1 ! -name licenses -exec rm -r {} +
}

# Copies a file of this machine, with its package's license and version.
add_system_file() {
  local real owner package
  real=$(readlink -f "$1")
  # dpkg may know the file by its name from before /lib became a link into /usr.
  owner=$(dpkg-query -S "$real" 2>/dev/null || dpkg-query -S "${real#/usr}") ||
    fail "$1 belongs to no package, so its license is unknown"
  owner=${owner##*$'\n'}
  package=${owner%%:*}
  install -D "$real" "$system$1"
  install -D -m 644 "/usr/share/doc/$package/copyright" "$system/usr/share/doc/$package/copyright"
  # Vulnerability scanners read this directory.
  dpkg-query -s "${owner%%: *}" >"$system/var/lib/dpkg/status.d/$package"
}

add_system() {
  local program libraries library
  mkdir -p "$system"/{etc,tmp,usr/share,var/lib/dpkg/status.d}
  # For health checks, and to wait for the kubeconfig and read it.
  for program in sh cat sleep; do add_system_file "/bin/$program"; done
  libraries=$(LD_LIBRARY_PATH=$tree/runtime/lib/server ldd "$system"/bin/* "$tree"/lib/native/* \
    "$tree"/runtime/{bin/java,lib/{server/libjvm,libnet,libnio,libzip}.so} |
    sed -nE 's|^\t(.* => )?(/.*) \(0x.*|\2|p' | grep -vF "$tree/" | sort -u)
  for library in $libraries; do add_system_file "$library"; done
  cp -r /usr/share/common-licenses "$system/usr/share/"
  cp -L /etc/os-release "$system/etc/"
  printf '127.0.0.1 localhost\n::1 localhost\n' >"$system/etc/hosts"
  echo 'hosts: files dns' >"$system/etc/nsswitch.conf"
  echo 'trireme:x:65532:65532::/tmp:/bin/sh' >"$system/etc/passwd"
  echo 'trireme:x:65532:' >"$system/etc/group"
}

# The cache stays valid in the image, because the jars keep their order, sizes and modification times.
add_cache() {
  local log=$out/image-cache.log jars
  jars=$(class_path server "$tree/lib")
  echo "trireme: creating the image's AOT cache ..." >&2
  "$tree/runtime/bin/java" "@$here/image.options" "-XX:AOTCacheOutput=$tree/lib/image.aot" \
    "-Djava.library.path=$tree/lib/native" -cp "$jars" io.trireme.deploy.embedded.ContainerTraining >"$log" 2>&1 ||
    fail "could not create the AOT cache; see $log"
  cat "$here/image.options" - >"$tree/jvm.options" <<END
-XX:AOTCache=$home/lib/image.aot
-Djava.library.path=$home/lib/native
-cp ${jars//"$tree"/$home}
END
}

digest() { sha256sum | cut -d' ' -f1; }

# Stores standard input as a blob, and prints its digest.
add_blob() {
  local sum
  sum=$(tee "$work/blob" | digest)
  mv "$work/blob" "$blobs/$sum"
  echo "$sum"
}

# descriptor TYPE DIGEST
descriptor() { echo "\"mediaType\": \"$media.$1\", \"digest\": \"sha256:$2\", \"size\": $(stat -c %s "$blobs/$2")"; }

pack() { tar --owner=0 --group=0 --numeric-owner --sort=name -c "$@"; }

# configuration LAYER_DIGEST, of the uncompressed layer. Docker's durations are in nanoseconds.
configuration() {
  cat <<END
{$platform, "created": "$(date -u +%FT%TZ)",
 "config": {
  "User": "65532:65532",
  "Entrypoint": ["$home/runtime/bin/java", "@$home/jvm.options", "io.trireme.deploy.embedded.ContainerMain"],
  "Env": ["PATH=/bin:$home/runtime/bin", "MALLOC_ARENA_MAX=2"],
  "WorkingDir": "/tmp",
  "ExposedPorts": {"6443/tcp": {}},
  "Healthcheck": {"Test": ["CMD-SHELL", "test -f \"\${TRIREME_KUBECONFIG:-/tmp/kubeconfig}\""],
   "Interval": 1000000000, "Retries": 120},
  "Labels": {
   "org.opencontainers.image.title": "Trireme",
   "org.opencontainers.image.description": "A Kubernetes control plane with hollow nodes, for tests",
   "org.opencontainers.image.version": "$version",
   "org.opencontainers.image.revision": "$commit"}},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$1"]}}
END
}

write_archive() {
  local file=$out/trireme-$version-image-$architecture.tar name=localhost/trireme:$version layer config manifest
  chmod -R u+w,go=rX "$system"
  chmod 1777 "$system/tmp"
  mkdir -p "$blobs"
  pack -C "$system" -f "$work/layer" .
  layer=$(gzip -3n <"$work/layer" | add_blob)
  config=$(configuration "$(digest <"$work/layer")" | add_blob)
  manifest=$(add_blob <<END
{"schemaVersion": 2, "mediaType": "$media.manifest.v1+json",
 "config": {$(descriptor config.v1+json "$config")}, "layers": [{$(descriptor layer.v1.tar+gzip "$layer")}]}
END
  )
  cat >"$work/index.json" <<END
{"schemaVersion": 2, "mediaType": "$media.index.v1+json",
 "manifests": [{$(descriptor manifest.v1+json "$manifest"), "platform": {$platform},
  "annotations": {"io.containerd.image.name": "$name", "org.opencontainers.image.ref.name": "$name"}}]}
END
  echo '{"imageLayoutVersion": "1.0.0"}' >"$work/oci-layout"
  # Docker's classic image store reads only this file.
  cat >"$work/manifest.json" <<END
[{"Config": "blobs/sha256/$config", "RepoTags": ["$name"], "Layers": ["blobs/sha256/$layer"]}]
END
  pack -C "$work" -f "$work/archive" oci-layout index.json manifest.json blobs
  mv "$work/archive" "$file"
  echo "$file"
}

case $#:${3:-} in 2: | 3:--arch=* | 4:--arch) ;; *)
  echo "usage: image.sh DIST OUT [--arch ARCH], or: ./trireme package image" >&2
  exit 2 ;;
esac
command -v dpkg-query >/dev/null || fail "the image takes its C library from this machine, which must run Debian or Ubuntu"
architecture=$(dpkg --print-architecture)
wanted=${4:-${3:-$architecture}}
[ "${wanted#--arch=}" = "$architecture" ] ||
  fail "this machine can build the image only for $architecture: the image gets its C library and its AOT cache here"
platform="\"os\": \"linux\", \"architecture\": \"$architecture\""
require_jdk
mkdir -p "$2"
dist=$1 out=$(cd "$2" && pwd -P)
work=$(mktemp -d "$out/image.XXXXXX")
trap 'rm -rf "$work"' EXIT
system=$work/system tree=$work/system$home blobs=$work/blobs/sha256

add_trireme
add_system
add_cache
write_archive
