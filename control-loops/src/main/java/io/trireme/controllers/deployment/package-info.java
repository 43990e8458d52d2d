/**
 * The Deployment controller. {@link DeploymentPlan} is pure and computes the next step from a
 * Deployment and its ReplicaSets. {@code DeploymentLoop} reads the caches, plans and acts, on the
 * manager's workers. It plans one step at a time: each step changes objects, which triggers the
 * next sync. Pods are left to the ReplicaSet controller, and cascading deletion to the garbage
 * collector.
 */
package io.trireme.controllers.deployment;
