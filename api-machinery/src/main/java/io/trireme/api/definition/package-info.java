/**
 * The resources that a CustomResourceDefinition declares, with their schemas, rules and columns,
 * and the definition's status. Pure. The registry decides when they are served.
 */
package io.trireme.api.definition;
