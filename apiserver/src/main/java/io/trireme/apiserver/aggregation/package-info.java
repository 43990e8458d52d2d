/**
 * API aggregation: APIService routing, identity headers and remote discovery. A request passes this
 * server's request chain and is then proxied to an endpoint of the Service. The user's name, groups
 * and extra go in {@code X-Remote-…} headers, which the other server trusts because of our client
 * certificate (requestheader authentication).
 *
 * <p>The server whose store member is the Raft leader checks availability ({@code
 * registry.RemoteApiChecks}) and records it in the APIService's {@code Available} condition, which
 * all servers use. {@code RemoteDiscovery} fetches each available API's discovery documents on its
 * own thread. This package depends only on shared types and {@code upstream}.
 */
package io.trireme.apiserver.aggregation;
