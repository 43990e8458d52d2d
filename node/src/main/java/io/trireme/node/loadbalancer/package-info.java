/**
 * The addresses of LoadBalancer Services on the local network. One thread watches the API and
 * decides for which addresses this node is a candidate; an {@link
 * io.trireme.node.announce.Announcer} for each device runs the election and responds to ARP and
 * NDP. The service proxy forwards the traffic. Only addresses of the servers' pool are announced.
 */
package io.trireme.node.loadbalancer;
