/**
 * The formats with which agents, controllers and API servers tie a node's name to its machine
 * (decision 0044). Pure.
 */
package io.trireme.api.nodeclaim;
