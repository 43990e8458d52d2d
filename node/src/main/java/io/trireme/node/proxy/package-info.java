/**
 * The service proxy: it turns Services and EndpointSlices into the nftables table {@code inet
 * trireme-proxy}.
 *
 * <p>The pure core has three steps. {@code ServicePlan} decides where each frontend of a Service
 * leads. {@code FrontendRules} renders one such decision as nftables objects. {@code Ruleset}
 * counts references to these objects and returns the difference as one transaction. {@code
 * ServiceProxy} is the shell; its one thread owns the {@code Ruleset}. A second thread deletes
 * conntrack entries.
 *
 * <p>The name of a chain or set determines its content, so objects are only added and deleted,
 * never modified. Names consist of constants, numbers and hashes. No text from the API reaches nft.
 */
package io.trireme.node.proxy;
