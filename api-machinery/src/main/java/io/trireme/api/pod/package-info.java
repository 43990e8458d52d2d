/**
 * Pure helpers over typed pods, nodes, Services and NetworkPolicies, shared by the controllers, the
 * scheduler and the agent so that they agree. This is the only package of the module that uses
 * fabric8's models.
 */
package io.trireme.api.pod;
