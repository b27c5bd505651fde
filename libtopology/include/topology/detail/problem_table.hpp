// Describes each kind of readiness point: its name, its place in `status`, and its row in the manual.
#pragma once

#include <span>
#include <string_view>

#include "topology/analysis_codes.hpp"
#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

// The question about a cluster that a problem concerns.
enum class Aspect { writes, fencing, endpoints, protection, failover, replication, durability, settings, switchover };
BOOST_DESCRIBE_ENUM(Aspect, writes, fencing, endpoints, protection, failover, replication, durability, settings,
                    switchover)

// A row of docs/reference/health.md, in Markdown. The message of an actual problem is more specific.
struct ProblemText {
  std::string_view name{};
  std::string_view meaning{};
  std::string_view remedy{};
};

struct ProblemRow {
  // A point that these conditions leave out is still listed if it prevents a failover.
  enum class When {
    never,
    always,
    once,           // unless another problem has the same text
    if_known,       // as a notice otherwise
    if_recovered,   // the cluster is recovered automatically
    if_it_weakens,  // it weakens the failover of such a cluster
  };
  struct Listing {
    When when = When::never;
    Aspect aspect = Aspect::failover;
    topology::Severity level = topology::Severity::notice;
  };
  // An intended point is an operator's decision, or the cluster's design. A suspension ends protection only for a time.
  enum class Effect { fault, intended, suspension, intended_suspension };

  ReadinessPoint::Kind kind{};
  ProblemText text{};
  Listing listing{};
  Effect effect = Effect::fault;

  [[nodiscard]] bool is_intended() const { return effect == Effect::intended || effect == Effect::intended_suspension; }
  [[nodiscard]] bool suspends() const { return effect == Effect::suspension || effect == Effect::intended_suspension; }
};

// In the order of the enumerators.
[[nodiscard]] std::span<const ProblemRow> problem_table() noexcept;
[[nodiscard]] const ProblemRow& problem_row(ReadinessPoint::Kind kind) noexcept;

}  // namespace topology::supervisor
