package io.camunda.zeebe.protocol.record.value;

/** How an authorization selects resources. A stand-in: see package-info.java. */
public enum AuthorizationResourceMatcher {
  ANY, ID, PROPERTY, UNSPECIFIED
}
