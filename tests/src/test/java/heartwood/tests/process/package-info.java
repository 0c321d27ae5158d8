/** Tests of real nodes: what a cluster promises while its nodes are killed, paused and started. */
package heartwood.tests.process;
