// What of the clusters' readiness is worth a line in the log.
#include "policy/readiness_log.hpp"

#include "catch.hpp"

namespace topology::supervisor {
namespace {

using Point = ReadinessPoint;
using Lines = std::vector<std::string>;

ClusterReadiness shop(std::vector<Point> points) {
  ClusterReadiness cluster;
  cluster.cluster.id = "c1";
  cluster.cluster.alias = "shop";
  cluster.points = std::move(points);
  return cluster;
}

const Point no_log{Point::Severity::prevents, Point::Kind::binary_log, {"db2", 3306}, "log_bin is off", "switch it on"};

}  // namespace

TEST_CASE("A fault is logged once, and again when it comes back") {
  ReadinessLog log;
  const Lines line{"cluster shop could not fail over: db2:3306: log_bin is off (switch it on)"};
  CHECK(log.lines_about({shop({no_log})}) == line);
  CHECK(log.lines_about({shop({no_log})}).empty());
  auto weaker = no_log;
  weaker.severity = Point::Severity::weakens;
  weaker.instance.hostname = "db3";
  weaker.remedy.clear();
  CHECK(log.lines_about({shop({no_log, weaker})}) ==
        Lines{"a failover of cluster shop would be at risk: db3:3306: log_bin is off"});
  CHECK(log.lines_about({shop({})}).empty());
  CHECK(log.lines_about({shop({no_log})}) == line);
}

TEST_CASE("What people have decided, and what is not known, is no news") {
  ReadinessLog log;
  const Point decided{Point::Severity::prevents, Point::Kind::filter, {}, "no filter names it", ""};
  const Point not_known{Point::Severity::unknown, Point::Kind::unreachable, {"db2", 3306}, "it does not answer", ""};
  CHECK(log.lines_about({shop({decided, not_known})}).empty());
}

}  // namespace topology::supervisor
