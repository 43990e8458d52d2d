package io.trireme.node.kubelet.reference;

import io.trireme.node.task.Quota;

import java.util.concurrent.Semaphore;

/**
 * The limits that one pod's watches run under. A shared watch counts for the pod that opened it.
 *
 * @param lists permits for list calls, so that the pod does not fill the queue of API calls
 * @param cacheBytes the node's cache, by pod uid
 */
record PodShare(String podUid, Semaphore lists, Quota<String> cacheBytes) {}
