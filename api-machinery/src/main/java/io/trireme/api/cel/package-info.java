/**
 * CEL as in Kubernetes 1.36, and the rules that custom resources declare in {@code
 * x-kubernetes-validations} (KEP-2876, KEP-4008).
 *
 * <p>Admission policies and webhooks' match conditions use the same language with their own
 * variables and types ({@code PolicyExpressions}, {@code AdmissionValues}).
 *
 * <p>CEL for Java parses and type-checks expressions. This package evaluates them ({@code Planner},
 * {@code Node}), because Kubernetes' cost limits are part of the API and CEL for Java does not
 * track cost. The cost is charged before each call, so evaluation is bounded in time and memory for
 * any rule and object.
 *
 * <p>Compiling a rule takes 1 to 3 ms on two busy cores, and 4 ms in a cold JVM. A schema with a
 * hundred rules therefore takes 100 to 400 ms once, and validating its definition takes as long
 * again. Validating an object against a hundred small rules takes about a millisecond. An
 * expression that exhausts its 1,000,000 cost units takes 60 to 100 ms.
 *
 * <p>Pure, with no threads. Compiled rules are immutable, and any thread may evaluate them.
 */
package io.trireme.api.cel;
