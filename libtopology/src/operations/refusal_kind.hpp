// Says in the report of a refused operation why it was refused.
#pragma once

#include "topology/operations/request.hpp"

namespace topology::operations {

// Sets Report::refusal_kind, and replaces Errc::unsupported, which the checks use, by the code of that kind.
// Other reports than those with End::refused are returned as they are.
[[nodiscard]] Report classified(Report report);
// The classified report of an operation that has not begun.
[[nodiscard]] Report refused_report(const Error& error);

}  // namespace topology::operations
