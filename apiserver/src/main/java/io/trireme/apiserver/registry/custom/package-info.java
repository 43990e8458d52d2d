/**
 * Custom resources: serving them as their definitions are created and changed ({@link
 * io.trireme.apiserver.registry.custom.CustomResources}), version conversion, and maintenance of
 * the definitions.
 */
package io.trireme.apiserver.registry.custom;
