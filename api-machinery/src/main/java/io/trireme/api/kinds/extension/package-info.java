/**
 * Kinds that extend the API: CustomResourceDefinitions, their custom resources ({@link
 * CustomResourceRules}), and APIServices. The resources that a definition declares are in {@code
 * api.definition}, and their schemas in {@code api.custom}.
 */
package io.trireme.api.kinds.extension;
