// The answer of a planned operation, with every field set.
#pragma once

#include <string>

namespace client_test {

inline std::string report(const std::string& code, const std::string& end, const std::string& message) {
  const auto key = [](const std::string& host) { return R"({"Hostname":")" + host + R"(","Port":3306})"; };
  const auto replica = [&](const std::string& host, const std::string& error) {
    return R"({"Key":)" + key(host) + R"(,"MasterKey":)" + key("db3") + R"(,"Method":"","Error":")" + error + "\"}";
  };
  return R"({"Code":")" + code + R"(","Message":")" + message + R"(","Details":{"End":")" + end + R"(","Key":)" +
         key("db2") + R"(,"MasterKey":)" + key("db3") + R"(,"SuccessorKey":)" + key("db9") +
         R"(,"Coordinates":"b.1:4","Value":"5","Replicas":[)" + replica("db4", "") + "," + replica("db5", "broken") +
         R"(],"Lines":["text"],"Warnings":["careful"],"Errors":[],"Statements":[{"Key":)" + key("db2") +
         R"(,"Statement":"CHANGE MASTER TO MASTER_HOST='db3'"}],"Steps":[],"Tree":"db3:3306\n+ db2:3306"}})";
}

}  // namespace client_test
