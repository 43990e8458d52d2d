#!/usr/bin/env bash
# kubeadm-root.sh DIRECTORY: makes a Debian 13 that is ready for kubeadm, from the Kubernetes and CoreDNS on the PATH.
# The machines reach no registry, so /opt/images has an archive for each image that kubeadm names.
set -euo pipefail
root=$1 work=$1.work

rm -rf "$work"
"$(dirname "$0")/systemd-root.sh" "$work/root" etcd-server,etcd-client,containerd,runc,containernetworking-plugins,iptables,conntrack,iproute2,busybox-static
cd "$work"
cp "$(command -v kubeadm)" "$(command -v kubelet)" root/usr/bin/
cat >root/etc/systemd/system/kubelet.service <<'UNIT'
[Service]
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
ExecStart=kubelet --config=/var/lib/kubelet/config.yaml --kubeconfig=/etc/kubernetes/kubelet.conf \
  --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf $KUBELET_KUBEADM_ARGS
Restart=always
RestartSec=10
[Install]
WantedBy=multi-user.target
UNIT
chroot root systemctl --quiet mask etcd

# The layer that all images share: BusyBox, iptables and the C library.
# shellcheck disable=SC2016 # The inner shell expands these.
chroot root bash -ec '
  mkdir -p /base/{bin,tmp}
  cp -L --parents /bin/busybox /lib/*/lib{m,dl,pthread,resolv}.so.? $(ldd /sbin/xtables-nft-multi | grep -o "/[^ ]*") /base
  cp -a --parents /usr/lib/*/xtables /sbin/xtables-nft-multi /base
  for name in ip{,6}tables{,-save,-restore}; do ln -s xtables-nft-multi /base/sbin/$name; done
  for name in sh sleep httpd wget hostname cat timeout; do ln -s busybox /base/bin/$name; done
  tar -c -C /base . && rm -r /base' >base.tar

# image NAME ENTRYPOINT_AS_JSON [PROGRAM]
image() {
  local file=${1##*/}
  rm -rf layer
  mkdir -p layer/usr/local/bin root/opt/images
  [ $# = 2 ] || cp "$3" layer/usr/local/bin/
  tar -cf layer.tar -C layer usr
  printf '{"os":"linux","architecture":"%s","config":{"Env":["PATH=/usr/local/bin:/sbin:/bin"],"Entrypoint":%s},"rootfs":{"type":"layers","diff_ids":["sha256:%.64s","sha256:%.64s"]}}' \
    "$(dpkg --print-architecture)" "$2" "$(sha256sum base.tar)" "$(sha256sum layer.tar)" >config.json
  printf '[{"Config":"config.json","RepoTags":["%s"],"Layers":["base.tar","layer.tar"]}]' "$1" >manifest.json
  tar -cf "root/opt/images/${file%:*}.tar" manifest.json config.json base.tar layer.tar
}

version=$(kubeadm version -o short)
for program in kube-{apiserver,controller-manager,scheduler,proxy}; do
  image "registry.k8s.io/$program:${version/+/_}" '[]' "$(command -v "$program")"
done
image "registry.k8s.io/etcd:$(chroot root etcd --version | sed -n 's/etcd Version: //p')" '[]' root/usr/bin/etcd
image registry.k8s.io/coredns/coredns:local '["coredns"]' "$(command -v coredns)"
image localhost/trireme/pause:1 '["sleep","2147483647"]'
image localhost/web:1 '[]'

mv -T root "$root"
rm -rf "$work"
