/**
 * Kubernetes' protobuf encoding and decoding, byte for byte as its Go structs write it. The
 * checked-in table {@code messages.tsv} lists each message's fields: number, JSON name, type, and
 * how Go treats an unset value. Objects remain JSON trees, and no code is generated. Pure: no
 * thread or clock. Malformed input throws {@code ProtobufFormatException} with the message of Go's
 * decoder. Depth is limited as for JSON.
 */
package io.trireme.api.codec.protobuf;
