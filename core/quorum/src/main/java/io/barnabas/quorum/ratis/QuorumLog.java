package io.barnabas.quorum.ratis;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This package logs under one name, so that an operator sets one level for the whole quorum. */
final class QuorumLog {
  static final Logger LOG = LoggerFactory.getLogger("io.barnabas.quorum.ratis.RatisQuorum");

  private QuorumLog() {}
}
