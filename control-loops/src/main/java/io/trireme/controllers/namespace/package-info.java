/**
 * The namespace controller: deletes the content of terminating namespaces, pods first and
 * gracefully, and then finalizes them. {@link NamespaceConditions}, {@link Sweep} and {@link
 * Remainder} are pure. {@link NamespaceContent} calls the server directly, because it covers every
 * kind. {@link CachedContent} determines from the metadata caches when a pass would change nothing.
 */
package io.trireme.controllers.namespace;
