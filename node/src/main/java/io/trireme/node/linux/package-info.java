/**
 * Access to the Linux kernel through its standard programs, such as {@code ip} and {@code nft}.
 * Programs get an argument list and standard input; no shell is involved. Every call blocks the
 * calling thread and has a timeout. Netlink serves only where a program would be too costly.
 */
package io.trireme.node.linux;
