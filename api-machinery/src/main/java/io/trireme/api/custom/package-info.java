/**
 * Schemas of custom resources: their structure ({@code StructuralSchema}), validation of values
 * ({@code ValueCheck}), validation of the schema itself ({@code SchemaCheck}), and the paths of
 * columns and subresources ({@code JsonPath}). Pure. The rules for CustomResourceDefinitions and
 * their kinds are in {@code api.kinds}. The registry decides when they are served.
 */
package io.trireme.api.custom;
