/**
 * The endpoints that serve no stored objects: version, health, metrics, discovery, OpenAPI, and
 * token and access reviews. Responses come from immutable documents or are computed per request.
 * This package has no state or threads.
 */
package io.trireme.apiserver.routes;
