// The operator, who reads `status` and runs the remedies that it prints.
#pragma once

#include "scene.hpp"

namespace deployments {

// Waits until the deployment is whole and each `status` exits with 0, and runs the remedies that stay printed
// meanwhile. Reports false alarms and useless advice. Returns false if no remedy is left to try.
[[nodiscard]] bool follow_status(Scene& scene);

}  // namespace deployments
