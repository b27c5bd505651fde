// Passes the steps of an operation to a callback while the leader runs it.
#pragma once

#include <set>
#include <string>
#include <tuple>

#include "orchestrator/control.hpp"

namespace orchestrator::client {

// Passes each step on once. The steps of a running operation are not a prefix of those in its report.
class StepFilter {
 public:
  explicit StepFilter(Control::OnStep on_step) : on_step_(std::move(on_step)) {}

  void show(const std::vector<topology::recovery::StepReport>& steps) {
    for (const auto& step : steps) {
      if (on_step_ && shown_.emplace(step.begun_after.count(), step.instance, step.message).second) on_step_(step);
    }
  }

 private:
  Control::OnStep on_step_;
  std::set<std::tuple<std::int64_t, topology::InstanceKey, std::string>> shown_;
};

// The caller's tag, or a new one if there is a callback.
[[nodiscard]] std::string tag_for(const std::string& tag, const Control::OnStep& on_step);

// The call's request must have that tag. T is a Report or a DrainReport.
template <class T>
[[nodiscard]] Control::Pending<T> with_progress(Control& control, Control::Pending<T> call, std::string tag,
                                                Control::OnStep on_step);

}  // namespace orchestrator::client
