/**
 * The OpenAPI v2 and v3 documents. They are built on first request, and cached compressed while
 * memory allows. Field descriptions come from a resource that the build generates; without it the
 * documents lack only the descriptions.
 */
package io.trireme.api.openapi;
