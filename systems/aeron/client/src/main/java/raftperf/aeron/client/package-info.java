// SPDX-License-Identifier: Apache-2.0
/**
 * The Java half of the driver plug-in in src/loadgen/drivers/aeron: the official cluster client and a media
 * driver, called by one worker's thread through JNI, once a turn and never once a message.
 */
package raftperf.aeron.client;
