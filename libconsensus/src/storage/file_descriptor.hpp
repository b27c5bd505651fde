// The system calls on folders that the stores share.
#pragma once

#include <filesystem>

#include "consensus/error.hpp"
#include "net/file_descriptor.hpp"

namespace consensus {

using orchestrator::net::FileDescriptor;

// "path: doing: text of errno"; Errc::no_space or storage_failed.
[[nodiscard]] Error system_error(const std::filesystem::path& path, const char* doing);
// Makes names in the folder durable.
[[nodiscard]] Result<void> sync_folder(const std::filesystem::path& folder);
// Makes a folder for its owner only, durable, together with those above it; one that is there stays as it is.
[[nodiscard]] Result<void> make_folder(const std::filesystem::path& folder);

}  // namespace consensus
