#!/usr/bin/env bash
# kubeadm-node.sh prepare|load_control_plane|init: runs on a machine from kubeadm-root.sh. It departs from kubeadm's defaults only where
# a machine that shares the host's kernel and reaches no registry must.
set -euo pipefail

# The pod network is the bridge plugin with static routes. Machine N joins as the Nth node, so it gets the Nth range.
prepare() {
  local n setting own=${HOSTNAME#machine-}
  sysctl -q net.ipv4.ip_forward=1
  for n in 1 2 3; do
    echo "172.31.0.$n machine-$n" >>/etc/hosts
    [ "$n" = "$own" ] || printf '[Route]\nDestination=10.244.%s.0/24\nGateway=172.31.0.%s\n' $((n - 1)) "$n" >>/etc/systemd/network/lan.network
  done
  networkctl reload
  mkdir -p /etc/cni/net.d
  cat >/etc/cni/net.d/10-bridge.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "bridge", "isDefaultGateway": true, "hairpinMode": true,
  "ipam": {"type": "host-local", "subnet": "10.244.$((own - 1)).0/24"}}]}
END
  load pause kube-proxy coredns web
  ctr --namespace k8s.io images tag localhost/trireme/pause:1 \
    "$(kubeadm config images list --kubernetes-version "$(kubeadm version -o short)" | grep /pause:)"
  # The kubelet reads the kernel's log and writes these settings. They are the host's, so it gets plain files instead.
  ln -s null /dev/kmsg
  for setting in vm/{overcommit_memory,panic_on_oom} kernel/{panic,panic_on_oops,keys/root_max{keys,bytes}}; do
    install -D "/proc/sys/$setting" "/run/settings/$setting"
    mount --bind "/run/settings/$setting" "/proc/sys/$setting"
  done
  systemctl --quiet enable kubelet
}

load() {
  for image; do ctr --namespace k8s.io images import "/opt/images/$image.tar"; done
}

load_control_plane() { load etcd kube-{apiserver,controller-manager,scheduler}; }

init() {
  cat >/root/kubeadm.yaml <<END
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(kubeadm version -o short)
controlPlaneEndpoint: $HOSTNAME
networking: {podSubnet: 10.244.0.0/16}
etcd: {local: {imageTag: $(etcd --version | sed -n 's/etcd Version: //p')}}
dns: {imageTag: local}
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
failSwapOn: false
failCgroupV1: false
evictionHard: {nodefs.available: 0%}
imageGCHighThresholdPercent: 100
---
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
conntrack: {maxPerCore: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s}
iptables: {localhostNodePorts: false}
END
  kubeadm init --config /root/kubeadm.yaml --ignore-preflight-errors SystemVerification --skip-phases addon/kube-proxy
  install -D -m 600 /etc/kubernetes/admin.conf ~/.kube/config
  # A privileged pod could change the host's kernel.
  kubeadm init phase addon kube-proxy --config /root/kubeadm.yaml --print-manifest |
    sed 's/privileged: true/capabilities: {add: [NET_ADMIN]}/' | kubectl create -f -
  # Our CoreDNS is too old for the cache's options, and has no server to forward to.
  kubectl --namespace kube-system get configmap coredns -o yaml | sed '/disable /d; /^ *loop$/d' | kubectl replace -f -
}

"$1"
