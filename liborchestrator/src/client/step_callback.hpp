// Passes the steps of an operation to a callback while the leader runs it.
#pragma once

#include <string>

#include "orchestrator/control.hpp"

namespace orchestrator::client {

// The caller's tag, or a new one if there is a callback.
[[nodiscard]] std::string tag_for(const std::string& tag, const Control::OnStep& on_step);

// The call's request must have that tag. T is a Report or a DrainReport.
template <class T>
[[nodiscard]] Control::Pending<T> with_progress(Control& control, Control::Pending<T> call, std::string tag,
                                                Control::OnStep on_step);

}  // namespace orchestrator::client
