/**
 * JSON patch (RFC 6902), merge patch (RFC 7396) and strategic merge patch. Pure: each returns a new
 * tree and does not modify its arguments. Errors have Kubernetes' codes and messages. The caller
 * decodes and validates the result.
 */
package io.trireme.api.patch;
