#!/bin/sh
# Process 1 of new mount and PID namespaces: runs containerd with one image, made from busybox.
# The socket is DIRECTORY/containerd.sock; all other state is on a private tmpfs.
#   containerd.sh DIRECTORY
set -eu
[ $$ = 1 ] || { echo "$0 must be process 1 of new namespaces" >&2; exit 1; }
for program in containerd ctr runc busybox; do
  command -v $program >/dev/null || { echo "$program is missing: apt-get install containerd runc busybox-static" >&2; exit 1; }
done
socket=$1/containerd.sock
mount -t tmpfs tmpfs /run
mkdir -p /run/image/root/bin /run/image/root/tmp /run/cni
cd /run/image

cp "$(command -v busybox)" root/bin/busybox
for applet in $(busybox --list); do [ "$applet" = busybox ] || ln -s busybox "root/bin/$applet"; done
tar -cf layer.tar -C root .
cat >config.json <<END
{"os": "linux", "architecture": "$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')",
 "config": {"Cmd": ["sleep", "3600"], "Env": ["PATH=/bin"]},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum layer.tar | cut -d' ' -f1)"]}}
END
echo '[{"Config": "config.json", "RepoTags": ["localhost/busybox:test"], "Layers": ["layer.tar"]}]' >manifest.json
tar -cf image.tar manifest.json config.json layer.tar

cat >/run/containerd.toml <<END
version = 2
root = "/run/containerd-root"
state = "/run/containerd"
imports = []
disabled_plugins = ["io.containerd.internal.v1.opt"]
grpc = { address = "$socket" }
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/busybox:test"
restrict_oom_score_adj = true
disable_apparmor = true
stream_server_address = "127.0.0.1"
cni = { bin_dir = "/run/cni", conf_dir = "/run/cni" }
END
containerd --config /run/containerd.toml &
until [ -S "$socket" ]; do kill -0 $!; sleep 0.1; done
ctr --address "$socket" --connect-timeout 60s --namespace k8s.io images import image.tar
wait
