/**
 * Decoding and encoding of bodies. JSON is parsed as a stream, guided by the schema. YAML 1.1 is
 * first converted to a JSON tree, as in Kubernetes. Errors have Kubernetes' messages. Pure: no
 * thread or clock. This package limits a body's depth; the receiver limits its size.
 */
package io.trireme.api.codec;
