/**
 * The simulated steps that move or endanger data: membership, disks, copies of machines, clocks,
 * the bucket, restore and recovery.
 */
package io.trireme.deploy.life.data;
