/**
 * Container logs in the CRI format: reading, following and rotation.
 *
 * <p>The runtime writes one record per line: {@code TIMESTAMP STREAM TAG CONTENT}. It splits a long
 * line into records tagged {@code P} (partial) and a last one tagged {@code F} (full). Readers run
 * on their caller's thread in constant memory; {@code LogRotator} has a thread of its own.
 */
package io.trireme.node.kubelet.logs;
