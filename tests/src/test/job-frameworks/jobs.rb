# The Sidekiq job and its producers. A job writes its number to a file.
require "sidekiq"

MAX_PENDING_JOBS = 20

def append(variable, number)
  File.write(ENV.fetch(variable), "#{number}\n", mode: "a")
end

class Record
  include Sidekiq::Worker

  def perform(number)
    append("DONE", number)
  end
end

# Sends jobs as fast as they run, until the input is closed. An error ends the program.
def produce(done)
  number = done_count = 0
  loop do
    done_count += done.read.count("\n")
    is_ahead = number - done_count >= MAX_PENDING_JOBS
    break if IO.select([$stdin], nil, nil, is_ahead ? 0.005 : 0)
    next if is_ahead

    Record.perform_async(number += 1)
    append("SENT", number)
  end
end

File.open(ENV.fetch("DONE"), "a+") { |done| produce(done) } if ARGV == ["producer"]
$stdin.each_line { |line| Record.perform_async(line.to_i) } if ARGV == ["lines"]
