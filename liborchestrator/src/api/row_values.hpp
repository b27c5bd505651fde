// Removes the contents of tables from an answer for a caller who may only read.
#pragma once

#include "http/message.hpp"

namespace orchestrator::api {

// An applier's error quotes the row or statement that has failed, and becomes part of problems, steps and audit
// entries. This cuts each such error off, up to the end of its JSON string, or of an answer in plain text.
void hide_row_values(http::Response& response);

}  // namespace orchestrator::api
