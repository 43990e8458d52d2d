/**
 * The formats with which agents, controllers and API servers tie a node's name to its machine
 * (docs/decisions/security.md). Pure.
 */
package io.trireme.api.nodeclaim;
