/**
 * The namespace controller: empties namespaces that are being deleted, pods first and gracefully,
 * then lets them go. {@link io.trireme.controllers.namespace.NamespaceConditions}, {@link
 * io.trireme.controllers.namespace.Sweep} and {@link io.trireme.controllers.namespace.Remainder}
 * are pure; {@link io.trireme.controllers.namespace.NamespaceContent} talks to the server directly,
 * since what it looks for is of every kind. {@link io.trireme.controllers.namespace.CachedContent}
 * determines from the metadata caches when a pass would change nothing.
 */
package io.trireme.controllers.namespace;
