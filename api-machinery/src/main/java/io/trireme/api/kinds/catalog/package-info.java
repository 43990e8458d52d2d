/**
 * The catalog of built-in kinds. {@link BuiltInKinds} looks up a kind's definition and rules by
 * name, and is the only place to do so. Definitions are read once from a table in this jar. A new
 * kind registers its rules in {@code RuleBook}.
 */
package io.trireme.api.kinds.catalog;
