/**
 * The {@code scale} subresource (autoscaling/v1): the current and desired replicas of built-in and
 * custom resources.
 */
package io.trireme.controllers.scale;
