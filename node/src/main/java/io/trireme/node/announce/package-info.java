/**
 * Addresses that move between the machines of one Ethernet segment. The machines elect a holder for
 * each address among themselves, without the API, and only the holder answers ARP and NDP for it.
 *
 * <p>{@link io.trireme.node.announce.Election} decides and is pure. An {@link
 * io.trireme.node.announce.Announcer} runs it for one device on a platform thread, which also sends
 * the answers, so a process that dies or hangs answers nothing. Delivering an address's traffic is
 * left to the service proxy, or to the kernel through {@link
 * io.trireme.node.announce.ExpiringAddresses}.
 */
package io.trireme.node.announce;
