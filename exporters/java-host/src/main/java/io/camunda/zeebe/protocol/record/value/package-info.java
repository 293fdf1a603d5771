/**
 * Stand-ins for five enums that the protocol refers to from 8.8 on, but that are published in a
 * library that is not open source. The names of the constants come from the documentation of the
 * REST API and from the records of a real broker. They are in alphabetical order, so ordinals
 * differ from a broker's.
 */
package io.camunda.zeebe.protocol.record.value;
