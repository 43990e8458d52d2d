/**
 * Resource usage of the node, its pods and their containers, in the shape of the Summary API. It is
 * read on the caller's thread on demand, so an idle kubelet measures nothing.
 *
 * <p>CPU and memory come from cgroups of version 1 or 2, and from the runtime only for a container
 * without a cgroup of its own. Directories are measured in the background ({@code DirectoryUsage}),
 * so a large volume delays no request.
 */
package io.trireme.node.kubelet.stats;
