/**
 * The definition of a resource: its names, scope, schema, subresources, columns and selectable
 * fields. A custom resource has the same kind of definition, created at run time.
 */
package io.trireme.api.resource;
